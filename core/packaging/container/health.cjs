// The health check of the container: exit code 0 if the arbitrator answers. A restart would not repair a silent site, so those do not count.
const { get } = require('node:https');

const ask = (host) =>
  new Promise((resolve, reject) => {
    // The certificate is self-signed, and the request carries no secret.
    const request = get({ host, port: 19_929, path: '/livez', rejectUnauthorized: false });
    request.on('error', reject).on('response', ({ statusCode }) => {
      if (statusCode === 200) resolve();
      else reject(new Error(`HTTP status ${statusCode}`));
    });
  });

const fail = (reason) => {
  console.error(`the arbitrator does not answer at port 19929: ${reason}`);
  process.exit(1);
};

// The arbitrator listens with the IP version of its ring.
Promise.any(['127.0.0.1', '::1'].map(ask)).then(
  () => process.exit(0),
  ({ errors }) => fail(errors[0].message),
);
setTimeout(fail, 4000, 'no answer within 4 s');
