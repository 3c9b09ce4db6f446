import { writeFileSync } from 'node:fs';
import { FEATURES } from '../protocol/features.ts';
import { formatsWith, RELEASED_FORMATS } from '../test/framework/formats.ts';
import { fingerprintsOf, servedBodies } from '../test/framework/served-bodies.ts';

// Records the current formats as those that later builds must stay compatible with. Run it only for a release.
const formats = { ...formatsWith(FEATURES), calls: fingerprintsOf(await servedBodies(), FEATURES) };
writeFileSync(RELEASED_FORMATS, `${JSON.stringify(formats, undefined, 2)}\n`);
