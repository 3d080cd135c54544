package io.hearsay.internal.codec;

import java.lang.reflect.Type;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import io.hearsay.Codec;
import io.hearsay.GenericType;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.json.JsonMapper;

/** Creates the default codecs as if only one version of Jackson were on the class path. */
enum JacksonVersion
{
    JACKSON_2,
    JACKSON_3;

    <T> Codec<T> codec(final Class<T> type)
    {
        return codecOf(type);
    }

    <T> Codec<T> codec(final GenericType<T> type)
    {
        return codecOf(type.type());
    }

    <T> Codec<T> codecOf(final Type type)
    {
        return JsonCodecs.createVerifying(
            type, this == JACKSON_2 ? JsonMapping.Jackson2.newMapper() : JsonMapping.Jackson3.newMapper());
    }

    /** Returns a codec with the default settings of Hearsay 1.0.0. */
    <T> Codec<T> firstReleaseCodec(final Class<T> type)
    {
        if (this == JACKSON_3)
        {
            return Codec.json(type, JsonMapper.builder().findAndAddModules()
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID).build());
        }
        return Codec.json(type, new ObjectMapper().findAndRegisterModules()
            .disable(DeserializationFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(SerializationFeature.WRITE_DATES_WITH_ZONE_ID)
            .disable(SerializationFeature.WRITE_DATES_AS_TIMESTAMPS)
            .disable(SerializationFeature.WRITE_DURATIONS_AS_TIMESTAMPS));
    }
}
