// The health check of the container: exit code 0 if the arbitrator answers. A restart would not repair a silent site, so those do not count.
const { get } = require('node:https');

const fail = (reason) => {
  console.error(`the arbitrator does not answer at 127.0.0.1:19929: ${reason}`);
  process.exit(1);
};

// The certificate is self-signed, and the request carries no secret.
get('https://127.0.0.1:19929/livez', { rejectUnauthorized: false }, ({ statusCode }) =>
  statusCode === 200 ? process.exit(0) : fail(`HTTP status ${statusCode}`),
).on('error', ({ message }) => fail(message));
setTimeout(fail, 4000, 'no answer within 4 s');
