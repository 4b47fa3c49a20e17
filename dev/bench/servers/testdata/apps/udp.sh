exec /usr/bin/python3 "$APPS/udp.py"
