import type { ViewPart } from '../view-part.ts';

export const volumesPart: ViewPart = {};
