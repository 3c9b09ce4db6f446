import { compareText } from './core/order.ts';
import type { Folder, FolderFile } from './folder.ts';

/** An in-memory `Folder` for tests. */
export class FakeFolder implements Folder {
  readonly #files = new Map<string, Buffer>();
  readonly #reserves = new WeakSet<ArrayBufferLike>();

  async list(): Promise<readonly FolderFile[]> {
    return [...this.#files]
      .map(([name, content]) => ({ name, sizeBytes: content.length }))
      .sort((a, b) => compareText(a.name, b.name));
  }

  async read(name: string, offset: number, maxBytes: number): Promise<Uint8Array> {
    return (this.#files.get(name) ?? Buffer.alloc(0)).subarray(offset, offset + maxBytes);
  }

  async put(name: string, content: Uint8Array): Promise<void> {
    this.#files.set(name, Buffer.from(content));
  }

  async append(name: string, content: Uint8Array): Promise<void> {
    this.#files.set(name, Buffer.concat([this.#files.get(name) ?? Buffer.alloc(0), content]));
  }

  async write(name: string, offset: number, content: Uint8Array): Promise<void> {
    const old = this.#files.get(name) ?? Buffer.alloc(0);
    const size = Math.max(old.length, offset + content.length);
    // A file grows inside a large buffer, whose untouched pages take no memory.
    const hasRoom = this.#reserves.has(old.buffer) && old.buffer.byteLength >= size;
    const file = Buffer.from(hasRoom ? old.buffer : new ArrayBuffer(Math.max(size, 2 ** 20)), 0, size);
    if (!hasRoom) file.set(old);
    file.set(content, offset);
    this.#reserves.add(file.buffer);
    this.#files.set(name, file);
  }

  async remove(name: string): Promise<void> {
    this.#files.delete(name);
  }
}
