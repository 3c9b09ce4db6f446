import { writeFileSync } from 'node:fs';
import { FEATURES } from '../protocol/features.ts';
import { formatsWith, RELEASED_FORMATS } from '../test/framework/formats.ts';

// Records the current formats as those that later builds must stay compatible with. Run it only for a release.
writeFileSync(RELEASED_FORMATS, `${JSON.stringify(formatsWith(FEATURES), undefined, 2)}\n`);
