// Uses the CPU for the milliseconds in the parameter "ms".
const http = require("node:http");

function usedMilliseconds() {
  const usage = process.cpuUsage();
  return (usage.user + usage.system) / 1000;
}

const [host, port] = process.env.ADDRESS.split(":");
http.createServer((request, response) => {
  const end = usedMilliseconds() + Number(new URL(request.url, "http://small").searchParams.get("ms"));
  while (usedMilliseconds() < end) {
    for (let i = 0; i < 2e4; i++);
  }
  response.end("ok");
}).listen(port, host);
