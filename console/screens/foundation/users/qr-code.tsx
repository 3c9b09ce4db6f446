import qrcode from 'qrcode-generator';

/** The empty border that scanners need, in modules (ISO/IEC 18004). */
const MARGIN = 4;

/** Draws a text as a QR code. It is black on white in both themes, because some scanners cannot read an inverted one. */
export function QrCode({ text, label }: { readonly text: string; readonly label: string }) {
  const code = qrcode(0, 'L');
  code.addData(text);
  code.make();
  const indexes = [...Array(code.getModuleCount()).keys()];
  const squares = indexes.flatMap((y) =>
    indexes.filter((x) => code.isDark(y, x)).map((x) => `M${x + MARGIN} ${y + MARGIN}h1v1h-1z`),
  );
  const size = indexes.length + 2 * MARGIN;
  return (
    <svg
      role="img"
      aria-label={label}
      width="100%"
      height={4 * size}
      viewBox={`0 0 ${size} ${size}`}
      shape-rendering="crispEdges"
    >
      <rect width={size} height={size} fill="white" />
      <path d={squares.join('')} fill="black" />
    </svg>
  );
}
