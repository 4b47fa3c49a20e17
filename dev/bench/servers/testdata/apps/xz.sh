exec xz --threads=1 </dev/urandom >/dev/null
