seq 60000 >report.html
cat >nginx.conf <<END
daemon off;
pid $PWD/nginx.pid;
user nobody nogroup;
events { worker_connections 4096; }
http {
  access_log off;
  gzip on;
  gzip_comp_level 6;
  client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
  server {
    listen $ADDRESS backlog=4096;
    root $PWD;
    location = / { return 200 ok; }
  }
}
END

exec /usr/sbin/nginx -e stderr -p "$PWD" -c "$PWD/nginx.conf"
