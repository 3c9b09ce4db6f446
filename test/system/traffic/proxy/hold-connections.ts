import { once } from 'node:events';
import { connect } from 'node:net';

// usage: node hold-connections.ts COUNT TEXT
// Sends the start of a request on many connections to port 80, prints "holding", and keeps them open until standard input ends.

const BATCH = 100;
const [count, start = ''] = process.argv.slice(2);
process.stdin.resume().on('end', () => process.exit());
for (let opened = 0; opened < Number(count); opened += BATCH) {
  const sockets = Array.from({ length: BATCH }, () => connect(80, '127.0.0.1'));
  await Promise.all(sockets.map((socket) => once(socket, 'connect')));
  for (const socket of sockets) socket.write(start);
}
console.log('holding');
