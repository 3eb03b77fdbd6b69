import type { Metadata } from "next";
import Link from "next/link";
import type { ReactNode } from "react";
import "./style.css";

export const metadata: Metadata = { title: "Notes" };

export default function Layout({ children }: { readonly children: ReactNode }): ReactNode {
  return (
    <html lang="en">
      <body>
        <nav>
          <Link href="/">Rendered on the server</Link>
          <Link href="/offline">Offline client</Link>
        </nav>
        <main>{children}</main>
      </body>
    </html>
  );
}
