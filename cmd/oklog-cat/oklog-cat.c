/* This standalone program prints the lines in oklog's data files (segments).
 *
 *   cc -std=c99 -O2 -o oklog-cat oklog-cat.c -lzstd
 *   ./oklog-cat FILE...        - is standard input
 *
 * It implements docs/dev/format.md and reads each file entirely into memory. It verifies the
 * hashes of each block's header and body, so it does not need to check the hashes inside a columnar
 * block. IDs, topics, labels, indexes and footers are skipped without being checked. Damage is
 * reported on standard error, and reading resumes at the next intact block.
 *
 * It exits with 0 if all lines were printed, 3 if some data was unreadable, and 2 on other errors.
 * Apache License 2.0, like the rest of oklog.
 */
#include <errno.h>
#include <setjmp.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <zstd.h>

typedef uint8_t u8;
typedef uint32_t u32;
typedef uint64_t u64;

typedef struct {
  const u8* data;
  size_t size;
} bytes;

static u32 u32_at(const u8* at) {
  return at[0] | (u32)at[1] << 8 | (u32)at[2] << 16 | (u32)at[3] << 24;
}

static u64 u64_at(const u8* at) {
  return u32_at(at) | (u64)u32_at(at + 4) << 32;
}

/* ---- XXH3-64, for inputs of at least 4 bytes ---- */

#define PRIME32_1 UINT64_C(0x9E3779B1)
#define PRIME32_2 UINT64_C(0x85EBCA77)
#define PRIME32_3 UINT64_C(0xC2B2AE3D)
#define PRIME64_1 UINT64_C(0x9E3779B185EBCA87)
#define PRIME64_2 UINT64_C(0xC2B2AE3D27D4EB4F)
#define PRIME64_3 UINT64_C(0x165667B19E3779F9)
#define PRIME64_4 UINT64_C(0x85EBCA77C2B2AE63)
#define PRIME64_5 UINT64_C(0x27D4EB2F165667C5)

static const u8 secret[192] = {
    0xb8, 0xfe, 0x6c, 0x39, 0x23, 0xa4, 0x4b, 0xbe, 0x7c, 0x01, 0x81, 0x2c, 0xf7, 0x21, 0xad, 0x1c,
    0xde, 0xd4, 0x6d, 0xe9, 0x83, 0x90, 0x97, 0xdb, 0x72, 0x40, 0xa4, 0xa4, 0xb7, 0xb3, 0x67, 0x1f,
    0xcb, 0x79, 0xe6, 0x4e, 0xcc, 0xc0, 0xe5, 0x78, 0x82, 0x5a, 0xd0, 0x7d, 0xcc, 0xff, 0x72, 0x21,
    0xb8, 0x08, 0x46, 0x74, 0xf7, 0x43, 0x24, 0x8e, 0xe0, 0x35, 0x90, 0xe6, 0x81, 0x3a, 0x26, 0x4c,
    0x3c, 0x28, 0x52, 0xbb, 0x91, 0xc3, 0x00, 0xcb, 0x88, 0xd0, 0x65, 0x8b, 0x1b, 0x53, 0x2e, 0xa3,
    0x71, 0x64, 0x48, 0x97, 0xa2, 0x0d, 0xf9, 0x4e, 0x38, 0x19, 0xef, 0x46, 0xa9, 0xde, 0xac, 0xd8,
    0xa8, 0xfa, 0x76, 0x3f, 0xe3, 0x9c, 0x34, 0x3f, 0xf9, 0xdc, 0xbb, 0xc7, 0xc7, 0x0b, 0x4f, 0x1d,
    0x8a, 0x51, 0xe0, 0x4b, 0xcd, 0xb4, 0x59, 0x31, 0xc8, 0x9f, 0x7e, 0xc9, 0xd9, 0x78, 0x73, 0x64,
    0xea, 0xc5, 0xac, 0x83, 0x34, 0xd3, 0xeb, 0xc3, 0xc5, 0x81, 0xa0, 0xff, 0xfa, 0x13, 0x63, 0xeb,
    0x17, 0x0d, 0xdd, 0x51, 0xb7, 0xf0, 0xda, 0x49, 0xd3, 0x16, 0x55, 0x26, 0x29, 0xd4, 0x68, 0x9e,
    0x2b, 0x16, 0xbe, 0x58, 0x7d, 0x47, 0xa1, 0xfc, 0x8f, 0xf8, 0xb8, 0xd1, 0x7a, 0xd0, 0x31, 0xce,
    0x45, 0xcb, 0x3a, 0x8f, 0x95, 0x16, 0x04, 0x28, 0xaf, 0xd7, 0xfb, 0xca, 0xbb, 0x4b, 0x40, 0x7e,
};

static u64 rotate_left(u64 x, int bits) {
  return x << bits | x >> (64 - bits);
}

static u64 swap_bytes(u64 x) {
  u64 swapped = 0;
  for (int i = 0; i < 8; ++i, x >>= 8) swapped = swapped << 8 | (x & 0xff);
  return swapped;
}

/* Returns the XOR of the two halves of the 128-bit product. */
static u64 folded_product(u64 a, u64 b) {
  const u64 a_low = (u32)a, a_high = a >> 32, b_low = (u32)b, b_high = b >> 32;
  const u64 middle = (a_low * b_low >> 32) + (u32)(a_high * b_low) + a_low * b_high;
  return a * b ^ (a_high * b_high + (a_high * b_low >> 32) + (middle >> 32));
}

static u64 avalanche(u64 h) {
  h = (h ^ h >> 37) * UINT64_C(0x165667919E3779F9);
  return h ^ h >> 32;
}

static u64 mix_16_bytes(const u8* in, const u8* key, u64 seed) {
  return folded_product(u64_at(in) ^ (u64_at(key) + seed),
                        u64_at(in + 8) ^ (u64_at(key + 8) - seed));
}

static u64 hash_up_to_8(const u8* in, size_t size, u64 seed) {
  seed ^= swap_bytes((u32)seed);
  u64 h = u32_at(in + size - 4) + ((u64)u32_at(in) << 32);
  h ^= (u64_at(secret + 8) ^ u64_at(secret + 16)) - seed;
  h = (h ^ rotate_left(h, 49) ^ rotate_left(h, 24)) * UINT64_C(0x9FB21C651E98DF25);
  h = (h ^ ((h >> 35) + size)) * UINT64_C(0x9FB21C651E98DF25);
  return h ^ h >> 28;
}

static u64 hash_up_to_16(const u8* in, size_t size, u64 seed) {
  const u64 low = u64_at(in) ^ ((u64_at(secret + 24) ^ u64_at(secret + 32)) + seed);
  const u64 high = u64_at(in + size - 8) ^ ((u64_at(secret + 40) ^ u64_at(secret + 48)) - seed);
  return avalanche(size + swap_bytes(low) + high + folded_product(low, high));
}

static u64 hash_up_to_128(const u8* in, size_t size, u64 seed) {
  u64 h = size * PRIME64_1;
  for (size_t i = 0; 32 * i < size; ++i) {
    h += mix_16_bytes(in + 16 * i, secret + 32 * i, seed);
    h += mix_16_bytes(in + size - 16 * (i + 1), secret + 32 * i + 16, seed);
  }
  return avalanche(h);
}

static u64 hash_up_to_240(const u8* in, size_t size, u64 seed) {
  u64 h = size * PRIME64_1;
  for (size_t i = 0; i < 8; ++i) h += mix_16_bytes(in + 16 * i, secret + 16 * i, seed);
  h = avalanche(h);
  for (size_t i = 8; i < size / 16; ++i)
    h += mix_16_bytes(in + 16 * i, secret + 16 * i - 125, seed);
  return avalanche(h + mix_16_bytes(in + size - 16, secret + 119, seed));
}

static void add_stripe(u64 sums[8], const u8* in, const u8* key) {
  for (int i = 0; i < 8; ++i) {
    const u64 value = u64_at(in + 8 * i), keyed = value ^ u64_at(key + 8 * i);
    sums[i ^ 1] += value;
    sums[i] += (u32)keyed * (keyed >> 32);
  }
}

static u64 hash_long(const u8* in, size_t size, u64 seed) {
  u64 sums[8] = {PRIME32_3, PRIME64_1, PRIME64_2, PRIME64_3,
                 PRIME64_4, PRIME32_2, PRIME64_5, PRIME32_1};
  u8 key[sizeof secret];
  for (size_t i = 0; i < sizeof key; ++i) {
    const u64 word = u64_at(secret + i / 8 * 8) + (i % 16 < 8 ? seed : 0 - seed);
    key[i] = (u8)(word >> i % 8 * 8);
  }
  for (size_t stripe = 0; stripe < (size - 1) / 64; ++stripe) {
    add_stripe(sums, in + 64 * stripe, key + stripe % 16 * 8);
    for (int i = 0; i < 8 && stripe % 16 == 15; ++i) {
      sums[i] = (sums[i] ^ sums[i] >> 47 ^ u64_at(key + 128 + 8 * i)) * PRIME32_1;
    }
  }
  add_stripe(sums, in + size - 64, key + 121);
  u64 h = size * PRIME64_1;
  for (int i = 0; i < 8; i += 2) {
    h += folded_product(sums[i] ^ u64_at(key + 11 + 8 * i), sums[i + 1] ^ u64_at(key + 19 + 8 * i));
  }
  return avalanche(h);
}

static u64 xxh3(const u8* in, size_t size, u64 seed) {
  if (size <= 8) return hash_up_to_8(in, size, seed);
  if (size <= 16) return hash_up_to_16(in, size, seed);
  if (size <= 128) return hash_up_to_128(in, size, seed);
  return size <= 240 ? hash_up_to_240(in, size, seed) : hash_long(in, size, seed);
}

/* ---- Reading a block. A failed check jumps back to print_block(), which frees all memory. ---- */

static jmp_buf block_failed;
static const char* block_failure;

static void require(bool condition, const char* failure) {
  if (condition) return;
  block_failure = failure;
  longjmp(block_failed, 1);
}

static void* or_exit(void* memory) {
  if (memory != NULL) return memory;
  fputs("oklog-cat: out of memory\n", stderr);
  exit(2);
}

typedef union allocation {
  union allocation* previous;
  u64 alignment;
} allocation;
static allocation* last_allocation;

/* Returns zeroed memory. The caller must already have checked that `count` is within bounds. */
static void* allocate(size_t count, size_t size) {
  allocation* const a = or_exit(calloc(1, sizeof *a + count * size));
  a->previous = last_allocation;
  last_allocation = a;
  return a + 1;
}

static void free_all(void) {
  while (last_allocation != NULL) {
    allocation* const a = last_allocation;
    last_allocation = a->previous;
    free(a);
  }
}

static bytes take(bytes* in, u64 size) {
  require(size <= in->size, "a length exceeds the remaining data");
  const bytes taken = {in->data, (size_t)size};
  in->data += size;
  in->size -= (size_t)size;
  return taken;
}

static u8 take_byte(bytes* in) {
  return take(in, 1).data[0];
}

static u64 take_varint(bytes* in) {
  u64 value = 0;
  for (int shift = 0;; shift += 7) {
    const u8 byte = take_byte(in);
    require(shift < 63 || byte <= 1, "a varint is too long");
    value |= (u64)(byte & 0x7f) << shift;
    if (byte < 0x80) return value;
  }
}

static size_t take_at_most(bytes* in, size_t most) {
  const u64 value = take_varint(in);
  require(value <= most, "a size or index is too large");
  return (size_t)value;
}

static bytes take_text(bytes* in) {
  return take(in, take_varint(in));
}

/* Signed numbers are kept in two's complement, where overflow is harmless. */
static u64 unzigzag(u64 value) {
  return value >> 1 ^ (0 - (value & 1));
}

static bytes decompress(bytes frame, size_t size) {
  u8* const out = allocate(size, 1);
  require(ZSTD_decompress(out, size, frame.data, frame.size) == size, "a zstd frame is invalid");
  return (bytes){out, size};
}

/* ---- Columnar blocks ---- */

enum { MIB = 1024 * 1024, PIECES_MAX = 16384, COLUMNS_MAX = 16384, STREAMS_MAX = 262144 };
enum { PACKED_AS_IS, PACKED_REPEATED, PACKED_ZSTD };
enum { KIND_LINE = 6, KIND_LEVEL, KIND_CONTAINER };
enum { SAME, FEW, MANY, NUMBER, TIME, HEX = 6, UUID, TEXT };
enum { PIECES_STREAM, FIRST_STEPS_STREAM, OTHER_STEPS_STREAM, FIXED_STREAMS };

typedef struct {
  u8 kind, type;
  size_t values, printed;
  bytes* streams; /* Dictionaries and integers use one stream per byte, lowest byte first. */
  size_t stream_count;
  bytes* entries; /* SAME, FEW, MANY */
  size_t entry_count;
  bytes prefix, suffix; /* NUMBER, TIME */
  u8 decimals, digits, slashes, separator, point, differences;
  u64 lowest, range, previous;
  size_t length; /* HEX, UUID */
} column;

typedef struct {
  bytes literal;
  column* value; /* NULL if there is none */
  size_t* followers;
  size_t follower_count;
} piece;

typedef struct {
  size_t raw_bytes, lines, piece_count, stream_count, column_count, values;
  bytes* streams;
  column* columns;
  piece* pieces;
  u8* text; /* The capacity is raw_bytes. */
  size_t text_size;
} block;

static bytes unpack(bytes packed, size_t size) {
  const u8 packing = take_byte(&packed);
  if (packing == PACKED_ZSTD) return decompress(packed, size);
  if (packing == PACKED_REPEATED && packed.size == 1) {
    return (bytes){memset(allocate(size, 1), packed.data[0], size), size};
  }
  require(packing == PACKED_AS_IS && packed.size == size, "a stream has an invalid packing");
  return packed;
}

static void read_streams(block* b, bytes* directory, bytes packed_small, bytes large) {
  b->stream_count = take_at_most(directory, STREAMS_MAX);
  require(b->stream_count >= FIXED_STREAMS, "there are too few streams");
  b->streams = allocate(b->stream_count, sizeof(bytes));
  size_t room = 8 * b->raw_bytes + MIB, small_size = 0;
  for (size_t i = 0; i < b->stream_count; ++i) {
    const size_t entry = take_at_most(directory, 2 * room + 1), size = entry >> 1;
    room -= size;
    if (entry & 1) {
      b->streams[i] = unpack(take(&large, take_varint(directory)), size);
      take(directory, 4); /* Skip the stream's hash. */
    } else {
      b->streams[i].size = size;
      small_size += size;
    }
  }
  require(large.size == 0, "the streams do not fill the frame");
  bytes small = unpack(packed_small, small_size);
  for (size_t i = 0; i < b->stream_count; ++i) {
    if (b->streams[i].data == NULL) b->streams[i] = take(&small, b->streams[i].size);
  }
}

static void require_byte_streams(const column* c, size_t most) {
  require(c->stream_count <= most, "a column has too many streams");
  for (size_t i = 0; i < c->stream_count; ++i) {
    require(c->streams[i].size == c->values, "a stream does not have a byte for each value");
  }
}

static void read_dictionary(column* c, bytes parameters) {
  const size_t head = take_at_most(&parameters, 2 * c->values + 1);
  bytes listed = parameters;
  if (head & 1) { /* the entries are in the first stream */
    require(c->stream_count > 0, "a dictionary has no stream");
    listed = *c->streams++;
    --c->stream_count;
  }
  c->entry_count = head >> 1;
  require(c->entry_count <= listed.size / 2, "a dictionary is too short");
  c->entries = allocate(c->entry_count, sizeof(bytes));
  for (size_t i = 0; i < c->entry_count; ++i) {
    c->entries[i] = take_text(&listed);
    take_varint(&listed); /* Skip the entry's frequency. */
  }
  require_byte_streams(c, c->type);
}

static void read_integer_form(column* c, bytes parameters) {
  if (c->type == NUMBER) {
    c->prefix = take_text(&parameters);
    c->suffix = take_text(&parameters);
    c->decimals = take_byte(&parameters);
    c->digits = take_byte(&parameters);
    require(c->decimals < c->digits && c->digits <= 18, "a number has too many digits");
  } else {
    c->slashes = take_byte(&parameters);
    c->separator = take_byte(&parameters);
    c->point = take_byte(&parameters);
    c->decimals = take_byte(&parameters);
    c->suffix = take_text(&parameters);
    require(c->decimals <= 9, "a time has too many decimals");
  }
  c->differences = take_byte(&parameters);
  c->lowest = unzigzag(take_varint(&parameters));
  c->range = take_varint(&parameters);
  if (c->differences) c->previous = unzigzag(take_varint(&parameters));
  require_byte_streams(c, 8);
}

static void read_parameters(column* c, bytes parameters) {
  if (c->type <= MANY) {
    read_dictionary(c, parameters);
  } else if (c->type <= TIME) {
    read_integer_form(c, parameters);
  } else {
    require(c->type >= HEX && c->type <= TEXT, "a column has an unknown type");
    require(c->stream_count == 1, "a column has the wrong number of streams");
    if (c->type != TEXT) c->length = take_at_most(&parameters, 128);
  }
}

/* Optional streams follow the column streams, and are not needed to rebuild the text. */
static void read_columns(block* b, bytes* directory) {
  b->column_count = take_at_most(directory, COLUMNS_MAX);
  b->columns = allocate(b->column_count, sizeof(column));
  size_t streams_used = FIXED_STREAMS;
  for (column* c = b->columns; c < b->columns + b->column_count; ++c) {
    take_text(directory); /* Skip the column's name. */
    c->kind = take_byte(directory);
    require(c->kind >= 1 && c->kind <= KIND_CONTAINER, "a column has an unknown kind");
    c->values = take_at_most(directory, b->raw_bytes);
    if (c->kind == KIND_CONTAINER) continue;
    c->type = take_byte(directory);
    const bytes parameters = take_text(directory);
    c->streams = b->streams + streams_used;
    c->stream_count = take_at_most(directory, b->stream_count - streams_used);
    streams_used += c->stream_count;
    if (c->kind == KIND_LEVEL) continue;
    b->values += c->values;
    require(b->values <= b->raw_bytes, "there are more values than bytes");
    read_parameters(c, parameters);
  }
}

static void read_pieces(block* b) {
  bytes in = b->streams[PIECES_STREAM];
  require(b->piece_count >= 2, "there are too few pieces");
  b->pieces = allocate(b->piece_count, sizeof(piece));
  for (piece* p = b->pieces; p < b->pieces + b->piece_count; ++p) {
    p->literal = take_text(&in);
    for (u64 containers = take_varint(&in); containers > 0; --containers) take_varint(&in);
    const size_t value = take_at_most(&in, b->column_count);
    if (value > 0) p->value = &b->columns[value - 1];
    require(value == 0 || p->value->kind <= KIND_LINE, "a piece has a column without text");
    p->follower_count = take_at_most(&in, in.size);
    /* Each step must print a value or end the line, which rules out infinite loops. */
    require(p == b->pieces || value > 0 || p->follower_count == 0, "a piece has no value");
    p->followers = allocate(p->follower_count, sizeof(size_t));
    for (size_t i = 0; i < p->follower_count; ++i) {
      p->followers[i] = take_at_most(&in, b->piece_count - 1);
      require(p->followers[i] > 0, "a line begins twice");
    }
  }
}

static void put(block* b, bytes text) {
  require(text.size <= b->raw_bytes - b->text_size, "the text is too long");
  if (text.size > 0) memcpy(b->text + b->text_size, text.data, text.size);
  b->text_size += text.size;
}

static void put_byte(block* b, u8 byte) {
  put(b, (bytes){&byte, 1});
}

/* Writes the number, padded with leading zeros to at least `least` digits. */
static void put_digits(block* b, u64 number, int least) {
  if (number > 9 || least > 1) put_digits(b, number / 10, least - 1);
  put_byte(b, (u8)('0' + number % 10));
}

static u64 power_of_ten(int exponent) {
  return exponent == 0 ? 1 : 10 * power_of_ten(exponent - 1);
}

static void put_number(block* b, const column* c, u64 value) {
  const u64 unit = power_of_ten(c->decimals);
  if (value >> 63) {
    put_byte(b, '-');
    value = 0 - value;
  }
  put_digits(b, value / unit, c->digits - c->decimals);
  if (c->decimals == 0) return;
  put_byte(b, '.');
  put_digits(b, value % unit, c->decimals);
}

static void put_date(block* b, u64 days_since_1970, bool slashes) {
  static const u8 month_names[] = "JanFebMarAprMayJunJulAugSepOctNovDec";
  /* Years are counted from 1 March of year 0, so that a leap day is the last day of its year. */
  const u64 days = days_since_1970 + 719468, of_era = days % 146097;
  const u64 year_of_era = (of_era - of_era / 1460 + of_era / 36524 - of_era / 146096) / 365;
  const u64 of_year = of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
  const u64 since_march = (5 * of_year + 2) / 153, month = (since_march + 2) % 12 + 1;
  const u64 day = of_year - (153 * since_march + 2) / 5 + 1;
  const u64 year = days / 146097 * 400 + year_of_era + (month <= 2);
  put_digits(b, slashes ? day : year, 2);
  put_byte(b, slashes ? '/' : '-');
  if (slashes) {
    put(b, (bytes){month_names + 3 * (month - 1), 3});
  } else {
    put_digits(b, month, 2);
  }
  put_byte(b, slashes ? '/' : '-');
  put_digits(b, slashes ? year : day, 2);
}

static void put_time(block* b, const column* c, u64 value) {
  const u64 unit = power_of_ten(c->decimals), seconds = value / unit;
  require(seconds < UINT64_C(9214646400), "a time is not between 1970 and 2261");
  put_date(b, seconds / 86400, c->slashes);
  put_byte(b, c->separator);
  put_digits(b, seconds / 3600 % 24, 2);
  put_byte(b, ':');
  put_digits(b, seconds / 60 % 60, 2);
  put_byte(b, ':');
  put_digits(b, seconds % 60, 2);
  if (c->decimals == 0) return;
  put_byte(b, c->point);
  put_digits(b, value % unit, c->decimals);
}

/* Assembles the column's next stored integer from its byte streams. */
static u64 stored_integer(const column* c) {
  u64 stored = 0;
  for (size_t i = 0; i < c->stream_count; ++i) {
    stored |= (u64)c->streams[i].data[c->printed] << 8 * i;
  }
  return stored;
}

static void put_integer(block* b, column* c) {
  const u64 stored = stored_integer(c);
  const u64 value = c->differences ? c->previous + unzigzag(stored) : c->lowest + stored;
  require(value - c->lowest <= c->range, "an integer is outside the range of its column");
  c->previous = value;
  put(b, c->prefix);
  (c->type == NUMBER ? put_number : put_time)(b, c, value);
  put(b, c->suffix);
}

static void put_hex(block* b, column* c) {
  static const u8 digits[] = "0123456789abcdef";
  const bytes value = take(c->streams, c->type == UUID ? 16 : c->length / 2);
  for (size_t i = 0; i < value.size; ++i) {
    if (c->type == UUID && (i == 4 || i == 6 || i == 8 || i == 10)) put_byte(b, '-');
    put_byte(b, digits[value.data[i] >> 4]);
    put_byte(b, digits[value.data[i] & 15]);
  }
}

static void put_value(block* b, column* c) {
  require(c->printed < c->values, "a column has too few values");
  if (c->type <= MANY) {
    const u64 code = stored_integer(c);
    require(code < c->entry_count, "a value is not in its dictionary");
    put(b, c->entries[code]);
  } else if (c->type <= TIME) {
    put_integer(b, c);
  } else if (c->type == TEXT) {
    for (u8 byte; (byte = take_byte(c->streams)) != '\n';) put_byte(b, byte);
  } else {
    put_hex(b, c);
  }
  ++c->printed;
}

static const piece* next_piece(const block* b, const piece* from, bytes* steps) {
  size_t step = 0;
  for (u8 byte = 255; byte == 255 && from->follower_count > 1; step += byte) {
    require(step < from->follower_count, "a step refers to a piece that does not exist");
    byte = take_byte(steps);
  }
  require(step < from->follower_count, "a step refers to a piece that does not exist");
  return &b->pieces[from->followers[step]];
}

static void put_line(block* b) {
  const piece* p = next_piece(b, b->pieces, &b->streams[FIRST_STEPS_STREAM]);
  while (true) {
    put(b, p->literal);
    if (p->value != NULL) put_value(b, p->value);
    if (p->follower_count == 0) break;
    p = next_piece(b, p, &b->streams[OTHER_STEPS_STREAM]);
  }
  put_byte(b, '\n');
}

/* The zstd frame after the columns is ignored, because it holds only a note for zstdcat users. */
static bytes text_of_columns(bytes frames, size_t raw_bytes) {
  require(u32_at(take(&frames, 4).data) == 0x184D2A52, "the columns are missing");
  bytes frame = take(&frames, u32_at(take(&frames, 4).data));
  const u8* const head = take(&frame, 24).data;
  require(memcmp(head, "OKCO", 4) == 0, "the columns are missing");
  require(u32_at(head + 4) == 1, "the columns use an unsupported newer format");
  bytes packed_directory = take(&frame, u32_at(head + 8));
  const bytes packed_small = take(&frame, u32_at(head + 12));
  const size_t directory_size = take_at_most(&packed_directory, 4 * MIB);
  bytes directory = unpack(packed_directory, directory_size);

  block b = {.raw_bytes = raw_bytes, .text = allocate(raw_bytes, 1)};
  take_varint(&directory); /* Skip the version of the field parsing rules. */
  require(take_varint(&directory) == raw_bytes, "the text size does not match the header");
  b.lines = take_at_most(&directory, raw_bytes);
  b.piece_count = take_at_most(&directory, PIECES_MAX);
  read_streams(&b, &directory, packed_small, frame);
  read_columns(&b, &directory);
  read_pieces(&b);

  for (size_t i = 0; i < b.lines; ++i) put_line(&b);
  require(b.text_size == raw_bytes, "the text is too short");
  for (const column* c = b.columns; c < b.columns + b.column_count; ++c) {
    require(c->kind > KIND_LINE || c->printed == c->values, "a column has too many values");
  }
  return (bytes){b.text, raw_bytes};
}

/* ---- Blocks and files ---- */

enum { BLOCK_MAGIC = 0x184D2A50, FILE_MAGIC = 0x184D2A51 };
enum { FILE_HEADER_SIZE = 32, BLOCK_HEAD_SIZE = 96, STORE_SEGMENT = 2 };
enum { FLAG_ASCII = 1, FLAG_COLUMNAR = 2 };

/* Returns the size of the skippable frame that starts `in`, or 0 if it is absent or truncated. */
static size_t frame_size(bytes in, u32 magic, const char* tag) {
  if (in.size < 12 || u32_at(in.data) != magic || memcmp(in.data + 8, tag, 4) != 0) return 0;
  const u32 size = u32_at(in.data + 4);
  return size <= in.size - 8 ? (size_t)size + 8 : 0;
}

static bool is_file_header(bytes in) {
  return frame_size(in, FILE_MAGIC, "OKLG") == FILE_HEADER_SIZE &&
         xxh3(in.data, 24, 0) == u64_at(in.data + 24);
}

static bool is_block_header(bytes in) {
  const size_t size = frame_size(in, BLOCK_MAGIC, "OKBK");
  return size >= BLOCK_HEAD_SIZE &&
         xxh3(in.data + 40, size - 40, u64_at(in.data + 8)) == u64_at(in.data + 32);
}

/* Returns true if the block was written at this offset. This is checked after damage, because the
 * text of a line may itself look like a block. */
static bool is_placed(bytes in, size_t offset) {
  return in.size >= BLOCK_HEAD_SIZE && u32_at(in.data) == BLOCK_MAGIC &&
         xxh3(in.data + 16, 8, offset) == u64_at(in.data + 24);
}

static bytes text_of_block(bytes in) {
  bytes header = take(&in, frame_size(in, BLOCK_MAGIC, "OKBK"));
  const u8* const head = take(&header, BLOCK_HEAD_SIZE).data;
  const u32 raw_bytes = u32_at(head + 44), flags = u32_at(head + 52);
  require(u32_at(head + 12) == 1 && flags <= (FLAG_ASCII | FLAG_COLUMNAR),
          "it uses a newer format than this program supports");
  while (header.size > 0) { /* Skip topics, IDs and other metadata. */
    const u8 type = take_byte(&header);
    require(type <= 0x84 || type == 0x88, "it requires a feature that this program lacks");
    take(&header, u32_at(take(&header, 4).data));
  }
  require(raw_bytes <= 4 * MIB, "its text is too long");
  require(u32_at(head + 48) <= in.size, "the file is truncated");
  const bytes frames = take(&in, u32_at(head + 48));
  require(frames.size >= 8 && xxh3(frames.data, frames.size, 0) == u64_at(head + 88),
          "checksum mismatch");
  return flags & FLAG_COLUMNAR ? text_of_columns(frames, raw_bytes) : decompress(frames, raw_bytes);
}

/* Prints the block and returns NULL, or returns the reason why the block cannot be read. */
static const char* print_block(const bytes* in) {
  block_failure = NULL;
  if (setjmp(block_failed) == 0) {
    const bytes text = text_of_block(*in);
    fwrite(text.data, 1, text.size, stdout);
  }
  free_all();
  return block_failure;
}

static int exit_code;

static void report(const char* name, size_t offset, const char* what, const char* why) {
  fprintf(stderr, "oklog-cat: %s: byte %zu: %s: %s\n", name, offset, what, why);
  exit_code = 3;
}

/* The input may contain several concatenated segments. */
static void print_segments(const char* name, bytes all) {
  size_t at = 0, file_begin = 0;
  bool footer_due = false, in_damage = false;
  while (at < all.size) {
    const bytes in = {all.data + at, all.size - at};
    u64 size = 0;
    if (is_file_header(in)) {
      if (footer_due && !in_damage) report(name, at, "truncated", "the footer is missing");
      if (u32_at(in.data + 12) >> 16 != 1) report(name, at, "unknown format", "it is too new");
      footer_due = in.data[12] == STORE_SEGMENT;
      file_begin = at;
      size = FILE_HEADER_SIZE;
    } else if ((!in_damage || is_placed(in, at - file_begin)) && is_block_header(in)) {
      const char* const failure = print_block(&in);
      if (failure != NULL) report(name, at, "a block cannot be read", failure);
      size = 8 + (u64)u32_at(in.data + 4) + u32_at(in.data + 48);
    } else if (!in_damage) {
      const size_t footer = frame_size(in, FILE_MAGIC, "OKSF");
      if (footer > 0) footer_due = false;
      size = footer + frame_size(in, FILE_MAGIC, "OKNF") + frame_size(in, FILE_MAGIC, "OKSM") +
             frame_size(in, FILE_MAGIC, "OKFT");
      if (size == 0) report(name, at, "damaged, or not a segment", "no intact frame begins here");
    }
    in_damage = size == 0 || size > in.size;
    at += size == 0 ? 1 : size > in.size ? in.size : (size_t)size;
  }
  if (all.size == 0) report(name, 0, "not a segment", "the file is empty");
  if (footer_due && !in_damage) report(name, at, "truncated", "the footer is missing");
}

static void print_file(const char* name) {
  FILE* const file = strcmp(name, "-") == 0 ? stdin : fopen(name, "rb");
  if (file == NULL) {
    report(name, 0, "cannot be opened", strerror(errno));
    return;
  }
  u8* data = NULL;
  size_t size = 0;
  for (size_t room = MIB; !feof(file) && !ferror(file); room += room / 2) {
    data = or_exit(room > size ? realloc(data, room) : NULL);
    size += fread(data + size, 1, room - size, file);
  }
  if (ferror(file)) report(name, size, "cannot be read", strerror(errno));
  if (size > 0) data = or_exit(realloc(data, size));
  if (size > 0 || !ferror(file)) print_segments(name, (bytes){data, size});
  if (file != stdin) fclose(file);
  free(data);
}

int main(int argc, char** argv) {
  if (argc < 2 || (argv[1][0] == '-' && argv[1][1] != '\0')) {
    fputs("usage: oklog-cat FILE...    (- is standard input)\n", stderr);
    return 2;
  }
  for (int i = 1; i < argc && !ferror(stdout); ++i) print_file(argv[i]);
  if (fflush(stdout) == 0 && !ferror(stdout)) return exit_code;
  perror("oklog-cat: standard output");
  return 2;
}
