import { segmentsOf } from './ansi.ts';

/** Renders one line of a log with its ANSI colours. */
export function Coloured({ text }: { readonly text: string }) {
  const segments = segmentsOf(text);
  return (
    <>
      {segments.map(({ text: part, classes }, index) =>
        classes === '' ? (
          part
        ) : (
          // Segments are never reordered, so the index is a stable key.
          <span key={index} class={classes}>
            {part}
          </span>
        ),
      )}
    </>
  );
}
