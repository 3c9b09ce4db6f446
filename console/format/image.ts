/** Shortens the digest of an image reference to 12 digits, as Docker does. */
export const formatImage = (image: string): string => image.replace(/(@sha256:\w{12})\w+/, '$1');
