import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { UploadRecord } from '../../../protocol/schemas/traffic/certificate.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import { whyUnloadable } from './pem.ts';

/** Finds the stored uploads that the proxy cannot load. Each record is checked and reported once by an agent process. */
export class UnusableUploads {
  readonly #reasons = new WeakMap<UploadRecord, Message | undefined>();
  readonly #reported = new WeakSet<UploadRecord>();

  reasonOf(upload: UploadRecord): Message | undefined {
    if (!this.#reasons.has(upload)) this.#reasons.set(upload, whyUnloadable(upload.certPem));
    return this.#reasons.get(upload);
  }

  /** Records an event if an upload is unusable. */
  report(upload: UploadRecord | undefined, events: Pick<EventRecorder, 'record'>): void {
    const reason = upload && this.reasonOf(upload);
    if (upload === undefined || reason === undefined || this.#reported.has(upload)) return;
    this.#reported.add(upload);
    const message = msg('certificates.not-served', { name: upload.name, reason });
    events.record({ kind: 'certificate.skipped', message });
  }
}
