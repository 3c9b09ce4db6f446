import { FEATURES } from '../protocol/foundation/features.ts';
import { formatsWith } from '../test/framework/formats.ts';
import { releasedFormats } from '../test/framework/release-records.ts';
import { fingerprintsOf, servedBodies } from '../test/framework/served-bodies.ts';

// Records the current formats as those that later builds must stay compatible with. Run it only for a release.
const formats = { ...formatsWith(FEATURES), calls: fingerprintsOf(await servedBodies(), FEATURES) };
releasedFormats.write(JSON.stringify(formats, undefined, 2));
