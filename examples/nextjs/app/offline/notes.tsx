import type { Client } from "concordat/client";
import { useLiveQuery } from "concordat/client/react";
import type { ReactNode } from "react";
import { GUEST, type kinds } from "../../lib/kinds";
import { NoteForm } from "../note-form";
import { Photo, PhotoInput } from "./photo";

export const Notes = ({ db }: { readonly db: Client<typeof kinds> }): ReactNode => {
  const { note } = db.kinds;
  const entries =
    useLiveQuery(() => note.live({ orderBy: "text", include: { "photo.note": true } }), [db])?.entries ?? [];
  const { problem, rejected, unsent } = useLiveQuery(() => db.liveStatus(), [db]) ?? db.status();
  const connection = problem?.code === "offline" ? "Offline" : (problem?.message ?? "Online");
  const add = async (form: FormData): Promise<void> => {
    await note.create({ area: GUEST.area, text: String(form.get("text")) });
  };
  return (
    <>
      <h1>Notes ({entries.length})</h1>
      <NoteForm action={add} />
      <p role="status">
        {connection} ({unsent} unsent)
      </p>
      {rejected.map(({ id, message }) => (
        <p key={id} role="alert">
          {message}{" "}
          <button type="button" onClick={() => db.discard(id)}>
            Discard
          </button>
        </p>
      ))}
      <ul>
        {entries.map(({ uuid, attributes, included }) => (
          <li key={uuid}>
            <span>{attributes.text}</span>
            {included["photo.note"].map((photo) => (
              <Photo
                key={photo.uuid}
                db={db}
                uuid={photo.uuid}
                sha256={photo.attributes.image?.sha256}
                isOnline={!problem}
              />
            ))}
            <PhotoInput db={db} note={uuid} />
            <button type="button" onClick={() => note.modify(uuid, { likes: { increment: 1 } })}>
              Like ({attributes.likes})
            </button>
          </li>
        ))}
      </ul>
    </>
  );
};
