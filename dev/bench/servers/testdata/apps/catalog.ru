# Renders n products from YAML.
require "erb"
require "yaml"

page = ERB.new("<% products.each do |p| %><li><%= ERB::Util.h(p['name']) %>: <%= p['price'] %></li><% end %>")

run(lambda do |env|
  count = env["QUERY_STRING"].delete_prefix("n=").to_i
  products = YAML.safe_load(Array.new(count) { |i| "- {name: product #{i}, price: #{i * 3.7}}\n" }.join)
  [200, { "content-type" => "text/html" }, [page.result_with_hash(products: products)]]
end)
