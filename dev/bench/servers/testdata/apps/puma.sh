exec puma --environment production --threads 5:5 --bind "tcp://$ADDRESS" "$APPS/catalog.ru"
