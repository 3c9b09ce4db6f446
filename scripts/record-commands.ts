import { commandLines } from '../test/framework/command-lines.ts';
import { releasedCommands } from '../test/framework/release-records.ts';

// Records the CLI's commands and flags, which later releases must keep accepting. Run it only for a release.
releasedCommands.write(commandLines());
