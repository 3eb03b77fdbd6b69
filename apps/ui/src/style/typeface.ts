// The font is imported here instead of in a style sheet, so that the build includes its licence in the notices.
import inter from "@fontsource-variable/inter/files/inter-latin-wght-normal.woff2";

/** Loads the bundled typeface. The web UI renders afterwards, so that the text does not reflow. */
export const loadTypeface = async (): Promise<void> => {
  const face = new FontFace("Inter Variable", `url(${inter})`, { weight: "100 900" });
  document.fonts.add(face);
  // If the font file fails to load, the browser uses the system font.
  await face.load().catch(() => undefined);
};
