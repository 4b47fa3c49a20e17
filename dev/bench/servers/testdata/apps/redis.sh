exec redis-server --bind "${ADDRESS%:*}" --port "${ADDRESS#*:}" --save ''
