#include "features/bucket/s3/uploads.h"

#include <algorithm>
#include <utility>

#include "features/bucket/s3/xml_answers.h"

namespace oklog::bucket {
namespace {

constexpr std::uint64_t upload_parts_max = 10'000;  // This is S3's limit.
constexpr std::size_t part_tag_bytes_max = 256;
constexpr std::size_t abandoned_uploads_max = 16;

env::awaitable<result<std::string>> piece_of_text(std::shared_ptr<const std::string> text,
                                                  std::uint64_t offset) {
  co_return text->substr(offset, body_piece_bytes);
}

env::awaitable<result<std::string>> piece_of_file(env::scheduler& loop, env::file& file,
                                                  std::uint64_t offset, std::uint64_t end,
                                                  std::uint64_t hash) {
  const auto read = [&] { return reread_body_piece(file, offset, end, hash); };
  auto piece = co_await env::offload(loop, read);
  if (!piece) co_return fail(errc::io, piece.error().what);
  co_return piece;
}

result<std::string> listed_part(const std::string& number, const s3_response& stored) {
  const std::string tag(find(stored.headers, "ETag").value_or(""));
  if (tag.empty() || tag.size() > part_tag_bytes_max || tag.find_first_of("<>&") != tag.npos) {
    return fail(errc::corruption,
                "the server's response for part " + number + " has no valid ETag");
  }
  return "<Part><PartNumber>" + number + "</PartNumber><ETag>" + tag + "</ETag></Part>";
}

}  // namespace

env::awaitable<result<s3_response>> uploads::send_text(s3_call object, std::string text) {
  const auto held = std::make_shared<const std::string>(std::move(text));
  object.hashes = co_await env::offload(env_.loop, [&] { return hash_body(*held); });
  http::body_source source{held->size(),
                           [held](std::uint64_t at) { return piece_of_text(held, at); }};
  object.body = std::make_shared<const http::body_source>(std::move(source));
  co_return co_await link_.send(std::move(object));
}

env::awaitable<result<s3_response>> uploads::send_range(s3_call object, env::file& body,
                                                        byte_range range) {
  env::scheduler& loop = env_.loop;
  const std::uint64_t end = range.offset + range.size;
  const auto hash = [&] { return hash_body(body, range.offset, end); };
  CO_TRY_LET(object.hashes, co_await env::offload(loop, hash));
  auto piece = [&loop, &body, range, end, pieces = object.hashes.pieces](std::uint64_t at) {
    return piece_of_file(loop, body, range.offset + at, end, pieces[at / body_piece_bytes]);
  };
  http::body_source source{range.size, std::move(piece)};
  object.body = std::make_shared<const http::body_source>(std::move(source));
  co_return co_await link_.send(std::move(object));
}

env::awaitable<result<>> uploads::send_in_parts(s3_call object, env::file& body,
                                                std::uint64_t bytes, std::uint64_t part_bytes) {
  std::deque<s3_call> earlier = std::exchange(abandoned_, {});
  for (s3_call& upload : earlier) co_await abort(std::move(upload));

  object.what = operation::begin_parts;
  object.query = {{"uploads", ""}};
  CO_TRY_LET(const s3_response begun, co_await send_text(object, std::string()));
  CO_TRY_LET(std::string id, parse_upload_id(begun.body));
  object.query = {{"uploadId", std::move(id)}};
  part_bytes = std::max(part_bytes, bytes / upload_parts_max + 1);
  const result<> done = co_await fill(object, body, bytes, part_bytes);
  if (!done) co_await abort(std::move(object));
  co_return done;
}

env::awaitable<result<>> uploads::fill(s3_call upload, env::file& body, std::uint64_t bytes,
                                       std::uint64_t part_bytes) {
  std::string list = R"(<CompleteMultipartUpload xmlns="http://s3.amazonaws.com/doc/2006-03-01/">)";
  for (std::uint64_t offset = 0; offset < bytes; offset += part_bytes) {
    const std::string number = std::to_string(offset / part_bytes + 1);
    const byte_range range{offset, std::min(part_bytes, bytes - offset)};
    s3_call part = upload;
    part.what = operation::put_part;
    part.query.push_back({"partNumber", number});
    const auto stored = co_await send_range(std::move(part), body, range);
    if (!stored) co_return with_context("part " + number, stored.error());
    CO_TRY_LET(const std::string listed, listed_part(number, *stored));
    list += listed;
  }
  list += "</CompleteMultipartUpload>";
  upload.what = operation::join_parts;
  const auto joined = co_await send_text(std::move(upload), std::move(list));
  if (!joined) co_return with_context("completing the multipart upload", joined.error());
  co_return result<>{};
}

env::awaitable<void> uploads::abort(s3_call upload) {
  upload.what = operation::abort_parts;
  const auto aborted = co_await link_.send(upload);
  if (aborted || aborted.error().code == errc::not_found) co_return;
  env_.log.warn(
      "cannot abort an unfinished upload; its parts may remain in the bucket unless a lifecycle "
      "rule aborts incomplete multipart uploads",
      {{"key", upload.key}, {"err", aborted.error().what}});
  if (aborted.error().code == errc::invalid) co_return;
  if (abandoned_.size() == abandoned_uploads_max) abandoned_.pop_front();
  abandoned_.push_back(std::move(upload));
}

}  // namespace oklog::bucket
