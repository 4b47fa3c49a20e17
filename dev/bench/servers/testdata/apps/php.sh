cp "$APPS/blog.php" .
cat >fpm.conf <<END
[global]
error_log = $PWD/fpm.log
[www]
user = nobody
group = nogroup
listen = $PWD/fpm.sock
listen.owner = nobody
pm = static
pm.max_children = 5
END
cat >nginx.conf <<END
daemon off;
pid $PWD/nginx.pid;
user nobody nogroup;
worker_processes 2;
events {}
http {
  access_log off;
  gzip on;
  fastcgi_buffers 64 16k;
  client_body_temp_path temp; fastcgi_temp_path temp; proxy_temp_path temp; uwsgi_temp_path temp; scgi_temp_path temp;
  server {
    listen $ADDRESS;
    location / {
      include /etc/nginx/fastcgi_params;
      fastcgi_param SCRIPT_FILENAME $PWD/blog.php;
      fastcgi_pass unix:$PWD/fpm.sock;
    }
  }
}
END

/usr/sbin/php-fpm[0-9]* --nodaemonize --fpm-config "$PWD/fpm.conf" &
exec /usr/sbin/nginx -e stderr -p "$PWD" -c "$PWD/nginx.conf"
