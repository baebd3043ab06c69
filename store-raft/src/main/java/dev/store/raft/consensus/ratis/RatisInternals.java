package dev.store.raft.consensus.ratis;

import java.lang.reflect.Field;
import java.lang.reflect.Method;

/**
 * Reflective access to private members of Ratis, for defects that have no workaround in its public API. Each use must
 * explain the defect and have a test.
 */
public final class RatisInternals {
    private RatisInternals() {}

    /** The value of a field that a class declares. */
    public static Object read(Object target, Class<?> declaredBy, String field) {
        try {
            Field found = declaredBy.getDeclaredField(field);
            found.setAccessible(true);
            return found.get(target);
        } catch (ReflectiveOperationException e) {
            throw changed(declaredBy, field, e);
        }
    }

    /** Sets a field that a class declares. */
    public static void write(Object target, Class<?> declaredBy, String field, Object value) {
        try {
            Field found = declaredBy.getDeclaredField(field);
            found.setAccessible(true);
            found.set(target, value);
        } catch (ReflectiveOperationException e) {
            throw changed(declaredBy, field, e);
        }
    }

    /** Calls a method without arguments. */
    public static Object call(Object target, String method) {
        try {
            Method found = target.getClass().getDeclaredMethod(method);
            found.setAccessible(true);
            return found.invoke(target);
        } catch (ReflectiveOperationException e) {
            throw changed(target.getClass(), method, e);
        }
    }

    /** Calls a method with one argument of an enum type, given by the name of its constant. */
    public static void callWithConstant(Object target, String method, String constant) {
        try {
            for (Method found : target.getClass().getDeclaredMethods()) {
                if (found.getName().equals(method) && found.getParameterCount() == 1) {
                    Field value = found.getParameterTypes()[0].getDeclaredField(constant);
                    value.setAccessible(true);
                    found.setAccessible(true);
                    found.invoke(target, value.get(null));
                    return;
                }
            }
            throw new NoSuchMethodException(method);
        } catch (ReflectiveOperationException e) {
            throw changed(target.getClass(), method, e);
        }
    }

    private static IllegalStateException changed(Class<?> type, String name, ReflectiveOperationException cause) {
        return new IllegalStateException(
                "this version of Ratis has no accessible " + type.getName() + "." + name, cause);
    }
}
