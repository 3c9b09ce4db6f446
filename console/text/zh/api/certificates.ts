import type { certificates as english } from '../../../../protocol/messages/certificates.ts';

export const certificates: Record<keyof typeof english, string> = {};
