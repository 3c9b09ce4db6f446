import Type from 'typebox';

/** Limits for each container. */
export const logSourceLimits = {
  paths: 16,
  /** The files that are read at the same time. */
  files: 32,
  /** The entries of a directory in which a `*` is matched. */
  directoryEntries: 4_096,
  bytesPerS: 1024 ** 2,
  linesPerS: 5_000,
  /** A reader that falls further behind skips to the end of its file. */
  backlogBytes: 64 * 1024 ** 2,
} as const;

/** The fields of a spec that add to the main container's log. */
export const logSourceFields = {
  logFiles: Type.Optional(
    Type.Array(Type.String({ maxLength: 256 }), {
      maxItems: logSourceLimits.paths,
      description: 'Absolute paths of files in the main container to add to its log. A file name may contain `*`.',
    }),
  ),
  devLog: Type.Optional(
    Type.Literal(true, {
      description: 'Gives the main container the syslog socket `/dev/log`, and adds its messages to the log.',
    }),
  ),
};
