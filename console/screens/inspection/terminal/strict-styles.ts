/**
 * Lets xterm.js work under the console's Content-Security-Policy, which forbids the `style` elements and attributes that it writes.
 * `'unsafe-inline'` would let an injected element restyle any screen, and xterm.js does not support nonces. The policy allows the
 * CSSOM, so `style` elements are redirected to constructed style sheets, and `style` attributes to `style.cssText`.
 */
export class StrictStyles {
  readonly #sheets = new Set<CSSStyleSheet>();

  /** Runs `open` with `createElement('style')` intercepted. xterm.js creates all its style elements while it opens. */
  whileOpening(open: () => void): void {
    const createElement = (tag: string, options?: ElementCreationOptions): HTMLElement => {
      if (tag === 'style') return this.#styleElement();
      return Document.prototype.createElement.call(document, tag, options);
    };
    Object.defineProperty(document, 'createElement', { value: createElement, configurable: true });
    try {
      open();
    } finally {
      Reflect.deleteProperty(document, 'createElement');
    }
  }

  /** Removes the style sheets from the page. */
  release(): void {
    document.adoptedStyleSheets = document.adoptedStyleSheets.filter((sheet) => !this.#sheets.has(sheet));
    this.#sheets.clear();
  }

  /** Creates a substitute for a `style` element, because the policy rejects even an empty one. */
  #styleElement(): HTMLElement {
    const sheet = new CSSStyleSheet();
    this.#sheets.add(sheet);
    document.adoptedStyleSheets = [...document.adoptedStyleSheets, sheet];
    const element = Document.prototype.createElement.call(document, 'template');
    return Object.defineProperty(element, 'textContent', { set: (css: string) => sheet.replaceSync(css) });
  }
}

/** xterm.js sets `style` attributes on cells whose colour is not in the palette. The console itself sets none. */
HTMLSpanElement.prototype.setAttribute = function setAttribute(name: string, value: string): void {
  if (name === 'style') this.style.cssText = value;
  else Element.prototype.setAttribute.call(this, name, value);
};
