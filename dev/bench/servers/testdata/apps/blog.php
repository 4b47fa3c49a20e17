<?php
// Renders n posts from Markdown.
require 'Parsedown/autoload.php';
require 'Twig/autoload.php';
$twig = new Twig\Environment(new Twig\Loader\ArrayLoader(['page' => '{% for p in posts %}<h1>{{ p.title|title }}</h1>{{ p.html|raw }}{% endfor %}']));
$posts = [];
for ($i = 0; $i < $_GET['n']; $i++) {
    $text = str_repeat("## Part $i\n\nSome *text* with a [link](/p/$i) and `code`.\n\n- one\n- **two**\n\n", 4);
    $posts[] = ['title' => "post $i", 'html' => (new Parsedown)->text($text)];
}
echo $twig->render('page', ['posts' => $posts]);
