-- Answer GET /v1/models and GET /v1/models/NAME with the models that the caller may use.

local function decode(text)
  return (string.gsub(text, "%%(%x%x)", function(hex) return string.char(tonumber(hex, 16)) end))
end

function envoy_on_request(handle)
  local name = string.match(handle:headers():get(":path"), "^/v1/models/([^?]+)")
  handle:streamInfo():dynamicMetadata():set(METADATA, "list", { path = name or "" })
end

function envoy_on_response(handle)
  if not is_placeholder(handle) then return convert_error(handle) end
  handle:headers():replace("cache-control", "no-store")
  local name, found = decode(handle:streamInfo():dynamicMetadata():get(METADATA).list.path), {}
  for _, model in ipairs(handle:filterContext():get("models")) do
    if model.is_open and (name == "" or name == model.id) then found[#found + 1] = model.json end
  end
  if name == "" then
    replace_response(handle, 200, '{"object":"list","data":[' .. table.concat(found, ",") .. "]}")
  elseif found[1] then
    replace_response(handle, 200, found[1])
  else
    send_error(handle, describe_missing(name))
  end
end
