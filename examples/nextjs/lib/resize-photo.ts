const EDGE_PIXELS_MAX = 1_600;

/** Shrinks a photo to a JPEG of a few hundred kilobytes. A camera's original often exceeds the limit of 4 MB. */
export const resizePhoto = async (file: File): Promise<File> => {
  const bitmap = await createImageBitmap(file);
  const scale = Math.min(1, EDGE_PIXELS_MAX / Math.max(bitmap.width, bitmap.height));
  const canvas = new OffscreenCanvas(Math.ceil(bitmap.width * scale), Math.ceil(bitmap.height * scale));
  canvas.getContext("2d")?.drawImage(bitmap, 0, 0, canvas.width, canvas.height);
  bitmap.close();
  const blob = await canvas.convertToBlob({ type: "image/jpeg", quality: 0.8 });
  return new File([blob], "photo.jpg", { type: blob.type });
};
