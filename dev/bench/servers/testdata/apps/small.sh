exec node "$APPS/small.js"
