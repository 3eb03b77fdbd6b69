import type { Client, Uuid } from "concordat/client";
import { type ReactNode, useEffect, useState } from "react";
import type { kinds } from "../../lib/kinds";
import { resizePhoto } from "../../lib/resize-photo";

type Db = Client<typeof kinds>;

interface PhotoProps {
  readonly db: Db;
  readonly uuid: Uuid;
  /** The hash of the photo. It is absent until another device's upload has arrived. */
  readonly sha256: string | undefined;
  readonly isOnline: boolean;
}

/** Shows a photo. It loads the photo again when the photo changes, or when the connection returns. */
export const Photo = ({ db, uuid, sha256, isOnline }: PhotoProps): ReactNode => {
  const [address, setAddress] = useState<string>();
  useEffect(() => {
    let isCurrent = true;
    const loading = db.kinds.photo.getFile(uuid, "image").then(
      (file) => file && URL.createObjectURL(file),
      () => undefined,
    );
    void loading.then((created) => isCurrent && setAddress(created));
    return () => {
      isCurrent = false;
      void loading.then((created) => created && URL.revokeObjectURL(created));
    };
  }, [db, uuid, sha256, isOnline]);
  // biome-ignore lint/performance/noImgElement: the server cannot optimize an object URL.
  return address ? <img src={address} alt="Attachment" /> : <small>Photo not loaded</small>;
};

/** Lets the user take or choose a photo, and attaches it to a note. */
export const PhotoInput = ({ db, note }: { readonly db: Db; readonly note: Uuid }): ReactNode => {
  const attach = async (input: HTMLInputElement): Promise<void> => {
    const chosen = input.files?.[0];
    input.value = "";
    if (chosen === undefined) return;
    const file = await resizePhoto(chosen);
    await db.kinds.photo.putFile(await db.kinds.photo.create({ note }), "image", file);
  };
  return (
    <label className="photo-input">
      Attach photo
      <input
        type="file"
        accept="image/*"
        onChange={({ target }) => attach(target).catch(({ message }: Error) => alert(message))}
      />
    </label>
  );
};
