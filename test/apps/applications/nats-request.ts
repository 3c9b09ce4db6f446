import { connect } from 'node:net';
import { createInterface } from 'node:readline';

// Sends one request to a NATS server, and prints the reply. Arguments: address, port, subject, payload.
// The protocol: https://docs.nats.io/reference/reference-protocols/nats-protocol

const [address, port, subject, payload = ''] = process.argv.slice(2);
const inbox = `_INBOX.${process.pid}`;
const socket = connect(Number(port), address).setTimeout(10_000, () => socket.destroy(new Error('no reply')));
socket.write(
  `CONNECT {"verbose":false}\r\nSUB ${inbox} 1\r\nPUB ${subject} ${inbox} ${payload.length}\r\n${payload}\r\n`,
);
for await (const line of createInterface(socket)) {
  if (!line.startsWith('{')) continue;
  console.log(line);
  process.exit();
}
process.exitCode = 1;
