-- Hand a request to the host of the service that serves its model. Follows scanner.lua.
--
-- The request's first route has no backend. If this script fails, the request stays on that route
-- and gets an error.

local AFFINITY_HEADER = "x-ingressctl-affinity"
local AFFINITY_BYTES = 1024
local MAX_NAME_LENGTH, MAX_KEY_LENGTH = 200, 16

local IS_READ = {
  model = true, stream = true, stream_options = true, prompt_cache_key = true,
  messages = true, prompt = true, input = true, system = true, instructions = true,
}

local read_members = create_reader("members", function(members, model, ...)
  local host, routes, namespace, path_prefix, affinity, stream_usage = ...
  members[model] = {
    host = host, routes = routes, namespace = namespace, path_prefix = path_prefix,
    affinity = affinity == "True", stream_usage = stream_usage == "True",
  }
end)

-- Return the positions of the top-level fields in IS_READ, or nil and what is wrong with the body.
local function find_fields(body)
  local fields, has_model, is_repeated = {}, false, false
  local problem = scan_document(body, function(first, last, key_first, key_last)
    local key = read_string(body, key_first, key_last, MAX_KEY_LENGTH) or ""
    if IS_READ[key] then fields[key] = { first = first, last = last } end
    -- Go's decoder ignores the case of keys, so a server could read "Model" instead.
    if #key == 5 and string.lower(key) == "model" then
      is_repeated, has_model = has_model, true
    end
  end)
  if problem or is_repeated then return nil, problem or "has more than one field named model" end
  return fields
end

local function read_role(body, message)
  local role
  scan_container(body, message, function(first, last, key_first, key_last)
    if read_string(body, key_first, key_last, MAX_KEY_LENGTH) ~= "role" then return false end
    role = read_string(body, first, last, MAX_KEY_LENGTH)
    return true
  end)
  return role
end

-- Return where the first user message ends, and whether an assistant has replied to it.
local function find_first_turn(body, prompt)
  local user_end, has_reply = nil, false
  if byte(body, prompt.first) == OPEN_ARRAY then
    scan_container(body, prompt.first, function(first, last)
      if byte(body, first) ~= OPEN_OBJECT then return true end
      local role = read_role(body, first)
      has_reply = user_end ~= nil and role == "assistant"
      user_end = user_end or (role == "user" and last or nil)
      return has_reply
    end)
  end
  return user_end or prompt.last, has_reply
end

local function hash(text, first, last, value)
  for i = first, last do value = bit.tobit(value * 1000003 + byte(text, i)) end
  return value
end

-- Requests with the same key are likely to share a prefix in a pod's cache. A conversation is
-- also keyed by its first question, or all those with one long system prompt would meet.
local function compute_affinity(body, fields, model)
  local given, prompt = fields.prompt_cache_key, fields.messages or fields.prompt or fields.input
  local text, has_reply
  if given and byte(body, given.first) == QUOTE and given.last > given.first + 1 then
    text, has_reply = sub(body, given.first, given.last), true
  elseif prompt then
    local system, last = fields.system or fields.instructions, nil
    last, has_reply = find_first_turn(body, prompt)
    text = (system and sub(body, system.first, system.last) or "") .. sub(body, prompt.first, last)
  else
    return nil
  end
  local value = hash(text, 1, math.min(#text, AFFINITY_BYTES), hash(model, 1, #model, 1))
  if has_reply then
    value = hash(text, math.max(AFFINITY_BYTES, #text - AFFINITY_BYTES) + 1, #text, value)
  end
  return bit.tohex(value)
end

-- Chat and completion streams report their usage only on request.
local function add_stream_usage(buffer, headers, body, fields)
  local stream = fields.stream
  if fields.stream_options or not stream or not skip_word(body, stream.first, "true") then return end
  if not string.find(headers:get(":path"), "^[^?]*/completions") then return end
  local option = ',"stream_options":{"include_usage":true}'
  local length = buffer:setBytes(sub(body, 1, stream.last) .. option .. sub(body, stream.last + 1))
  if headers:get("content-length") then headers:replace("content-length", tostring(length)) end
end

-- Leave the request on its route. reply.lua sends the error.
local function reject(handle, failure)
  handle:streamInfo():dynamicMetadata():set(METADATA, "error", failure)
end

local function dispatch(handle, buffer, body, fields, model, member)
  local headers = handle:headers()
  local key = member.affinity and compute_affinity(body, fields, model)
  headers:remove(AFFINITY_HEADER)
  if key then headers:add(AFFINITY_HEADER, key) end
  if member.stream_usage then add_stream_usage(buffer, headers, body, fields) end
  headers:remove("accept-encoding") -- usage cannot be read from a compressed response
  headers:replace(":path", member.path_prefix .. headers:get(":path"))
  local metadata = handle:streamInfo():dynamicMetadata()
  metadata:set(METADATA, "model", model)
  metadata:set(METADATA, "namespace", member.namespace)
  headers:replace(":authority", member.host)
  handle:clearRouteCache()
  handle:metadata() -- looks up the route
  -- The member's host may not have reached this Envoy yet, or belong to another object.
  if sub(handle:streamInfo():routeName(), 1, #member.routes) ~= member.routes then
    local failure = { status = 503, message = "The model '" .. model .. "' has no route yet." }
    handle:respond({ [":status"] = "503", ["content-type"] = JSON }, format_error(failure))
  end
end

function envoy_on_request(handle)
  local buffer = handle:body()
  local body = buffer and buffer:getBytes(0, buffer:length()) or ""
  local fields, problem = find_fields(body)
  if not fields then
    local message = "The request body " .. problem .. "."
    return reject(handle, { status = 400, code = "invalid_json", message = message })
  end
  local field = fields.model
  if not field or byte(body, field.first) ~= QUOTE then
    local message = "The request body needs a string in its field model."
    return reject(handle, { status = 400, code = "missing_model", message = message })
  end
  local model = read_string(body, field.first, field.last, MAX_NAME_LENGTH) or ""
  local member = read_members(handle)[model]
  if not member then return reject(handle, describe_missing(model)) end
  dispatch(handle, buffer, body, fields, model, member)
end
