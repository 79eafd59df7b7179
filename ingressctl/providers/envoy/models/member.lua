-- Finish a dispatched request on its service's host, and record its usage without buffering.

local find, match, sub = string.find, string.match, string.sub

local BACKEND_HEADER = "x-ingressctl-backend"
local OVERLAP_BYTES = 64 -- a key and its count may span chunks
local MAX_CLIENTS = 200 -- per model and worker; Envoy never frees a time series

local COUNTS = {
  prompt = "input", input = "input", completion = "output", output = "output",
  cached = "cached", cache_read_input = "cached",
}

-- Generated text cannot imitate a key, because its quotes are escaped. The last count wins.
local function record_counts(handle, text)
  local i = find(text, '_tokens"', 1, true)
  while i do
    local name = COUNTS[match(sub(text, math.max(1, i - 17), i - 1), '"([%l_]+)$')]
    local count = match(text, "^%s*:%s*(%d+)[%s,}]", i + 8)
    if name and count and #count < 10 then
      handle:streamInfo():dynamicMetadata():set(METADATA, name .. "_tokens", tonumber(count))
    end
    i = find(text, '_tokens"', i + 8, true)
  end
end

local function record_usage(handle)
  local tail
  for chunk in handle:bodyChunks() do
    if chunk:length() > 0 then
      if not tail then
        local metadata = handle:streamInfo():dynamicMetadata()
        for _, name in ipairs({ "input_tokens", "output_tokens", "cached_tokens" }) do
          metadata:set(METADATA, name, 0)
        end
      end
      local text = (tail or "") .. chunk:getBytes(0, chunk:length())
      record_counts(handle, text)
      tail = sub(text, -OVERLAP_BYTES)
    end
  end
end

local clients = {}

local function limit_clients(model, client)
  local known = clients[model] or { count = 0, names = {} }
  clients[model] = known
  if not known.names[client] then
    if known.count == MAX_CLIENTS then return "(other)" end
    known.names[client], known.count = true, known.count + 1
  end
  return client
end

-- Return the model of a request, or nil for one to the service's own URL.
local function get_model(handle)
  return (handle:streamInfo():dynamicMetadata():get(METADATA) or {}).model
end

function envoy_on_request(handle)
  local model, headers = get_model(handle), handle:headers()
  if not model then return end
  -- A client sends the same key to every model, so an open one could collect other services' keys.
  headers:remove("authorization")
  headers:remove("x-api-key")
  local client = headers:get("x-ingressctl-client")
  if client then
    handle:streamInfo():dynamicMetadata():set(METADATA, "client", limit_clients(model, client))
  end
end

function envoy_on_response(handle)
  local headers, metadata = handle:headers(), handle:streamInfo():dynamicMetadata()
  local backend = match(headers:get(BACKEND_HEADER) or "", "/([^:]+):")
  headers:remove(BACKEND_HEADER)
  if not get_model(handle) then return end
  if backend then metadata:set(METADATA, "backend", backend) end
  local status = tonumber(headers:get(":status"))
  if status >= 400 then
    convert_error(handle)
  elseif backend and status < 300 then
    record_usage(handle)
  end
end
