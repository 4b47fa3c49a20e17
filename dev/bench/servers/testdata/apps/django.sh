python=/usr/bin/python3
$python -m django startproject shop .
echo 'DEBUG = False; ALLOWED_HOSTS = ["127.0.0.1"]' >>shop/settings.py
$python manage.py migrate
$python manage.py shell <<END
from django.contrib.auth.models import User
from django.contrib.sessions.models import Session
from django.test import Client

users = []
for i in range(2000):
    users.append(User(username=f"user{i}"))
User.objects.bulk_create(users)

Client().force_login(User.objects.create_superuser("admin"))
Session.objects.update(session_key="benchmark")  # the client's cookie
END

exec $python -m gunicorn --workers 3 --bind "$ADDRESS" shop.wsgi
