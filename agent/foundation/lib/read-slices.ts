/** Parsed log lines take ten to fifty times the memory of their bytes. */
const SLICE_BYTES = 8 * 1024;

/** Yields a stream in small slices. A stream's own iterator yields all that it has buffered, which a stalled consumer would hold in parsed form. */
export async function* readSlices(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of stream) {
    for (let at = 0; at < chunk.length; at += SLICE_BYTES) yield chunk.subarray(at, at + SLICE_BYTES);
  }
}
