// Loaded into a daemon or a guard. It answers each connection with the bytes that the process keeps after a full collection.
const { createServer } = require('node:net');
const { join } = require('node:path');
const v8 = require('node:v8');

v8.setFlagsFromString('--expose-gc');
const collect = require('node:vm').runInNewContext('gc');

createServer((socket) => {
  // The second one frees what the weak references of the first have released.
  collect();
  collect();
  // Compiled code grows for as long as functions become hot, and is no leak.
  const spaces = v8.getHeapSpaceStatistics().filter((one) => !/code|trusted/.test(one.space_name));
  const bytes = spaces.reduce((sum, one) => sum + one.space_used_size, 0);
  socket.end(String(bytes + process.memoryUsage().external));
})
  .listen(join(__dirname, `heap-${process.pid}`))
  .unref();
