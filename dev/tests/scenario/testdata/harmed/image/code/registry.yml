version: 0.1
log: {accesslog: {disabled: true}, level: error}
storage: {filesystem: {rootdirectory: /tmp}}
http: {addr: ":8080"}
