import type { mesh as english } from '../../../../protocol/messages/mesh.ts';

export const mesh: Record<keyof typeof english, string> = {};
