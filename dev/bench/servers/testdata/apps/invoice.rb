require "sidekiq"
require "yaml"

Sidekiq.logger.level = Logger::WARN
Redis.silence_deprecations = true if Redis.respond_to?(:silence_deprecations=)

class Invoice
  include Sidekiq::Worker

  def perform(lines)
    YAML.safe_load(Array.new(lines) { |i| { "id" => i, "name" => "item #{i}", "price" => i / 7.0 } }.to_yaml)
    Sidekiq.redis { |redis| redis.lpush(jid, "done") }
  end
end
