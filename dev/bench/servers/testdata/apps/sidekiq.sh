REDIS_URL="$BACKEND" exec sidekiq --environment production --concurrency 5 --require "$APPS/invoice.rb"
