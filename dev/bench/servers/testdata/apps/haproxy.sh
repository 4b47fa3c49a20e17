openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=localhost -keyout tls.pem.key -out tls.pem
cat >haproxy.cfg <<END
global
  maxconn 500
  nbthread 2
frontend hello
  mode http
  timeout client 30s
  bind $ADDRESS ssl crt tls.pem
  http-request return status 200 content-type text/plain string hello
END

exec /usr/sbin/haproxy -db -f haproxy.cfg
