import type { images as english } from '../../../../protocol/messages/images.ts';

export const images: Record<keyof typeof english, string> = {};
