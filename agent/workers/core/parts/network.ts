import type { ViewPart } from '../view-part.ts';

export const networkPart: ViewPart = {};
